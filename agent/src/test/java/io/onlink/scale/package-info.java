/**
 * One process that plays thousands of live peers for one real agent, in the real protocols. {@code lab/measure/scale} sets up its network
 * and gives it commands.
 */
package io.onlink.scale;
