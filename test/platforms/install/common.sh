# Sourced by each installer, whose first argument is its directory. An installation may contain its
# own path, so a lock and a marker file make it atomic instead of a rename.
set -euo pipefail
unset TMPDIR # Debian's wineserver crashes if this is set.

mkdir -p "$(dirname "$1")"
exec 9>"$1.lock"
flock 9
if [[ -e $1/.complete ]]; then exit 0; fi

rm -rf "$1"
mkdir "$1"
cd "$1"

# unpack_debian RELEASE PACKAGE...: unpacks packages from this machine's Debian mirror into `tree`.
# It needs no privileges, and leaves the system's package lists alone.
unpack_debian() {
  local release=$1 state=$PWD/apt mirror
  shift

  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Release: bookworm' | sed -n 1p)
  : "${mirror:?These tests need Debian 12, but apt has no source for bookworm}"
  mkdir -p "$state"/{lists/partial,cache}
  touch "$state/status"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror $release main" >"$state/sources.list"

  local apt=(
    apt-get -qq -o Acquire::Retries=3
    -o "Dir::Etc::sourcelist=$state/sources.list" -o Dir::Etc::sourceparts=-
    -o "Dir::State::lists=$state/lists" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state/cache"
  )
  "${apt[@]}" update
  (cd "$state" && "${apt[@]}" download "$@")

  for file in "$state"/*.deb; do dpkg -x "$file" tree; done
  rm -r "$state"
}
