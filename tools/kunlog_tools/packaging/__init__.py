"""The archive and the image of tools/package, and the checks of the image and the Helm chart."""
