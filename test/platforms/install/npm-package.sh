# npm-package.sh DIRECTORY NAME@VERSION: unpacks a package, which may be for another platform.
source "$(dirname "$0")/common.sh"

archive=$(npm pack --loglevel=error --prefer-offline "$2")
tar -xzf "$archive" --strip-components=1
rm "$archive"

touch .complete
