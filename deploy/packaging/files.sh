# shellcheck shell=bash
# For deploy/package: processors, what programs need of their host, and reproducible archives.

# The kernel's name for each of Debian's.
# shellcheck disable=SC2034 # for the scripts that source this
declare -A PROCESSOR=([amd64]=x86_64 [arm64]=aarch64)

arch_of() {
  case $1 in
    x86_64) say amd64 ;;
    aarch64) say arm64 ;;
    *) die "there are packages for Linux on x86_64 and aarch64, but not for '$1'" ;;
  esac
}

needed_glibc() { bash "$REPO/agent/src/build/needed-glibc" "$@"; }

# limit_glibc VERSION NAME ADVICE PATH...: ends the build if a file needs a newer glibc.
limit_glibc() {
  local needed
  needed=$(needed_glibc "${@:4}")
  printf '%s\n' "$needed" "$1" | sort -VC || die "$2 needs glibc $needed, but the limit is $1; $3"
}

# elf_files DIRECTORY: prints its programs and libraries.
elf_files() {
  local file magic
  find "$1" -type f | while read -r file; do
    if read -r -d '' -n 4 magic <"$file" && [[ $magic == $'\177ELF' ]]; then say "$file"; fi
  done
}

# needed_libraries DIRECTORY: prints the libraries that its files need, and that are not among them.
needed_libraries() {
  elf_files "$1" | xargs -d '\n' readelf --wide --dynamic |
    sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' | sort -u | comm -23 - <(find "$1" -printf '%f\n' | sort -u)
}

# Sets the time of all files in a directory.
date_files() { find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +; }

# pack DIRECTORY NAME...: prints a tar archive.
pack() { tar -C "$1" --format=gnu --sort=name --owner=0 --group=0 --numeric-owner --mtime "@$SOURCE_DATE_EPOCH" -cf - "${@:2}"; }
