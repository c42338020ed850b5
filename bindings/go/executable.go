package kafkette

import (
	"os"
	"os/exec"
	"path/filepath"
)

const howToInstall = `To get the executable, run this in a clone of Kafkette:
    npm ci && npm run build:packages -- go
Then add build/kafkette-VERSION-PLATFORM to the PATH, or set KAFKETTE_EXECUTABLE to the absolute
path of the kafkette file in it. That directory needs no Node, and can be copied to other machines.`

func findExecutable() (string, *Error) {
	if name := os.Getenv("KAFKETTE_EXECUTABLE"); name != "" {
		path, err := exec.LookPath(name)
		if err != nil {
			return "", errorf("NO_EXECUTABLE", "Cannot use KAFKETTE_EXECUTABLE: %v\n%s", err, howToInstall)
		}
		return path, nil
	}
	for directory, _ := os.Getwd(); directory != ""; directory = filepath.Dir(directory) {
		if path, err := exec.LookPath(filepath.Join(directory, "node_modules/.bin/kafkette")); err == nil {
			return path, nil
		}
		if directory == filepath.Dir(directory) {
			break
		}
	}
	if path, err := exec.LookPath("kafkette"); err == nil {
		return path, nil
	}
	return "", errorf("NO_EXECUTABLE", "kafkette is neither on the PATH nor in node_modules/.bin.\n%s", howToInstall)
}
