/**
 * Names that users' programs depend on still exist. The lists in {@code src/test/resources/released} are those of the
 * released versions. Names may be added to the agent, never removed.
 */
package io.onlink.released;
