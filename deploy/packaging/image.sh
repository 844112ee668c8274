# shellcheck shell=bash
# For deploy/package: the container image. It is one layer of files, so it needs no container runtime, privileges or emulator.

CNI_PLUGINS=(bridge host-local loopback portmap)
# The plugins are copied to the nodes, and use the glibc there.
CNI_GLIBC=2.34

# fetch_image_parts ARCH: makes WORK/ARCH/system and WORK/ARCH/cni, with unpacked Debian packages.
fetch_image_parts() {
  local gcc directory
  # It has the license of libgcc and libstdc++.
  gcc=$(debian_apt "$SUITE" "$1" apt-cache depends libgcc-s1 | grep -oE 'gcc-[0-9]+-base')
  directory=$(current_debian "$SUITE" "$1" busybox libc6 libgcc-s1 libstdc++6 zlib1g "$gcc")
  ln -s "$directory" "$WORK/$1/system"
  if [[ -n $CNI_SUITE ]]; then
    directory=$(fetch_cni "$CNI_SUITE" "$1")
  elif ! directory=$(fetch_cni sid "$1"); then
    say "warning: the image gets the older CNI plugins of this release of Debian" >&2
    directory=$(fetch_cni "$SUITE" "$1")
  fi
  ln -s "$directory" "$WORK/$1/cni"
}

# fetch_cni SUITE ARCH: prints the directory of the unpacked package.
fetch_cni() {
  local directory plugins limit advice="'--cni-suite' takes the CNI plugins from another release"
  directory=$(current_debian "$1" "$2" containernetworking-plugins) || die "$advice"
  plugins=("${CNI_PLUGINS[@]/#/$directory/usr/lib/cni/}")
  ls -L "${plugins[@]}" >/dev/null || die "the package of Debian $1 lacks a plugin; $advice"
  for limit in $CNI_GLIBC $MAX_GLIBC; do limit_glibc "$limit" "a CNI plugin of Debian $1 for $2" "$advice" "${plugins[@]}"; done
  say "$directory"
}

# system_file ARCH PATH: prints where it is. Debian 13 has everything in /usr.
system_file() {
  realpath -eq "$WORK/$1/system/$2" || realpath -eq "$WORK/$1/system/usr/$2" ||
    die "the image needs $2; add its Debian package to ${BASH_SOURCE[0]}"
}

# add_libraries ROOT: the loader and the libraries that its programs need.
add_libraries() {
  local directory=lib/${PROCESSOR[$ARCH]}-linux-gnu loader libraries library
  loader=$(readelf --program-headers "$1/usr/bin/busybox" | sed -n 's/.*interpreter: \(.*\)]/\1/p')
  install -D "$(system_file "$ARCH" "$directory/${loader##*/}")" "$1$loader"
  while true; do
    libraries=$(needed_libraries "$1")
    [[ -n $libraries ]] || break
    for library in $libraries; do install -D "$(system_file "$ARCH" "$directory/$library")" "$1/$directory/$library"; done
  done
}

# fill_image ROOT
fill_image() {
  local commands command file
  mkdir -p "$1"/usr/{bin,lib/cni} "$1"/{etc,tmp}
  cp -a "$WORK/$ARCH/onlink" "$1/usr/lib/"
  ln -s ../lib/onlink/bin/onlink "$1/usr/bin/onlink"
  install "$(system_file "$ARCH" bin/busybox)" "$1/usr/bin/"
  commands=$("$(system_file "$NATIVE" bin/busybox)" --list | grep -vx busybox)
  for command in $commands; do ln -s busybox "$1/usr/bin/$command"; done
  ln -s usr/bin "$1/bin"
  install deploy/kubernetes/prepare-node "$1/usr/bin/onlink-prepare-node"
  install "${CNI_PLUGINS[@]/#/$WORK/$ARCH/cni/usr/lib/cni/}" "$1/usr/lib/cni/"
  add_libraries "$1"
  for file in "$WORK/$ARCH"/{system,cni}/usr/share/doc/*/copyright /usr/share/common-licenses/*; do
    install -Dm 644 "$file" "$1/usr/share/${file##*/usr/share/}"
  done
}

digest() { sha256sum "$1" | cut -d' ' -f1; }

# add_blob TYPE: stores standard input in the OCI layout in the current directory, and prints its descriptor.
add_blob() {
  local sum
  cat >blob
  sum=$(digest blob)
  printf '{"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%d}' "$1" "$sum" "$(stat -c %s blob)"
  mv blob "blobs/sha256/$sum"
}

make_image() (
  local name=localhost/onlink:$VERSION layer config manifest
  fill_image "$WORK/$ARCH/image/root"
  cd "$WORK/$ARCH/image" || exit
  mkdir -p blobs/sha256
  (cd root && pack . -- *) >layer.tar
  layer=$(gzip -n <layer.tar | add_blob layer.v1.tar+gzip)
  config=$(jq -nc --arg arch "$ARCH" --arg layer "sha256:$(digest layer.tar)" '(env.SOURCE_DATE_EPOCH | tonumber | todate) as $created | {
    $created, architecture: $arch, os: "linux",
    config: {Env: ["PATH=/usr/bin:/bin", "IN_ONLINK_IMAGE=1"], Entrypoint: ["/usr/bin/onlink"], Cmd: ["--help"]},
    rootfs: {type: "layers", diff_ids: [$layer]}, history: [{$created, created_by: "deploy/package"}]}' | add_blob config.v1+json)
  manifest=$(jq -nc --argjson config "$config" --argjson layer "$layer" '
    {schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", $config, layers: [$layer]}')
  add_blob manifest.v1+json <<<"$manifest" | jq -c --arg name "$name" '
    {schemaVersion: 2, manifests: [.annotations = {"org.opencontainers.image.ref.name": $name, "io.containerd.image.name": $name}]}' >index.json
  say '{"imageLayoutVersion":"1.0.0"}' >oci-layout
  # Docker's classic image store reads this file instead of index.json.
  jq -c --arg name "$name" 'def file: "blobs/" + (.digest | sub(":"; "/"));
    [{Config: (.config | file), RepoTags: [$name], Layers: [.layers[] | file]}]' <<<"$manifest" >manifest.json
  pack . blobs index.json manifest.json oci-layout >"$DIST/onlink-$VERSION-image-$ARCH.tar"
)
