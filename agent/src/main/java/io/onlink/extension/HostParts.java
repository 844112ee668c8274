package io.onlink.extension;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.extension.original.OriginalState;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.rtnetlink.LinuxKernel;

/**
 * Holds the kernel access, state files and keys that every feature may use once this host has its subnets.
 *
 * @param linux reads the kernel
 * @param kernel makes the changes to the kernel that {@code onlink cleanup} must undo
 */
public record HostParts(
        TunnelSettings links,
        LinuxKernel linux,
        Kernel kernel,
        OriginalState original,
        StateDirectory disk,
        FactsFile facts,
        NodeKeyPair nodeKey,
        KeyProofs keyProofs,
        Exclusions exclusions,
        HostRegister register) {}
