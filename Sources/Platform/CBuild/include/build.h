// The commit that the program was built from. C, because Swift takes no text from its command line.
const char *_Nonnull kunlog_commit(void);
