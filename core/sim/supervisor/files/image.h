/* image.h - all of a node's own files in one real file, so that many runs can start from them. Only
 * the build that wrote an image reads it, so its format has no version. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_IMAGE_H
#define HEARSAY_SIM_SUPERVISOR_FILES_IMAGE_H

/* Writes the files, folders and links into an empty file. Ends the run if it cannot. */
void image_save(const char *path);

/* Loads the files, folders and links of an image into an empty tree. Ends the run if it cannot. */
void image_load(const char *path);

#endif
