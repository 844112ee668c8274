/**
 * Decides which peers keep their routes ({@link io.onlink.core.mesh.member.MemberTable}), and which lost hosts are
 * expected back ({@link io.onlink.core.mesh.member.HostRegister}). The code has no socket, file or thread.
 */
@NullMarked
package io.onlink.core.mesh.member;

import org.jspecify.annotations.NullMarked;
