throw new Error('@mongodb-js/zstd is a stub. The browser build of just-bash does not use it.')
