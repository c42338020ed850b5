throw new Error('node-liblzma is a stub. The browser build of just-bash does not use it.')
