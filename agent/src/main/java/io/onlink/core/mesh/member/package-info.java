/** Which peers keep their routes, and when a host counts as dead. {@link io.onlink.core.mesh.member.MemberTable} decides. Pure. */
@NullMarked
package io.onlink.core.mesh.member;

import org.jspecify.annotations.NullMarked;
