# wine.sh DIRECTORY: unpacks Debian 13's Wine 10 into `tree`, and boots the prefix `template`.
# Node 24 does not start under Debian 12's Wine 8.
source "$(dirname "$0")/common.sh"

unpack_debian trixie wine64 libwine libc6 libunwind8 libz-mingw-w64 patchelf
libraries=$PWD/tree/usr/lib/x86_64-linux-gnu
programs=$PWD/tree/usr/lib/wine

# Debian 13's programs need its glibc.
loader=$libraries/ld-linux-x86-64.so.2
for name in wine64 wineserver64; do
  "$loader" --library-path "$libraries" tree/usr/bin/patchelf \
    --set-interpreter "$loader" --force-rpath --set-rpath "$libraries" "$programs/$name"
done
ln -sf wineserver64 "$programs/wineserver"

# Wine loads a DLL from its own directory only if the file has this mark.
zlib=$libraries/wine/x86_64-windows/zlib1.dll
cp tree/usr/x86_64-w64-mingw32/lib/zlib1.dll "$zlib"
printf 'Wine builtin DLL' | dd of="$zlib" bs=32 seek=2 conv=notrunc,sync status=none

# The server looks for its code pages in share/wine/wine.
ln -sfn . tree/usr/share/wine/wine

# The overrides keep Wine from downloading Mono and Gecko, and from adding menu entries.
export WINEPREFIX=$PWD/template WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe='
USER=template LC_ALL=C.UTF-8 "$programs/wine64" wineboot --init
"$programs/wineserver" --wait
echo disable >template/.update-timestamp

touch .complete
