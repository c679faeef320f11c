#include "CConsolePages.h"

#include <string.h>

static const unsigned char index_html[] = {
#embed "Pages/index.html"
};
static const unsigned char console_css[] = {
#embed "Pages/console.css"
};
static const unsigned char icon_svg[] = {
#embed "Pages/icon.svg"
};
static const unsigned char main_js[] = {
#embed "Pages/main.js"
};
static const unsigned char api_js[] = {
#embed "Pages/api.js"
};
static const unsigned char dom_js[] = {
#embed "Pages/dom.js"
};
static const unsigned char cluster_js[] = {
#embed "Pages/cluster.js"
};
static const unsigned char objects_js[] = {
#embed "Pages/objects.js"
};
static const unsigned char events_js[] = {
#embed "Pages/events.js"
};
static const unsigned char moves_js[] = {
#embed "Pages/moves.js"
};
static const unsigned char work_js[] = {
#embed "Pages/work.js"
};
static const unsigned char plot_js[] = {
#embed "Pages/plot.js"
};
static const unsigned char sessions_js[] = {
#embed "Pages/sessions.js"
};
static const unsigned char backups_js[] = {
#embed "Pages/backups.js"
};
static const unsigned char proof_js[] = {
#embed "Pages/proof.js"
};

static const kunlog_console_page pages[] = {
    {"index.html", index_html, sizeof index_html},
    {"console.css", console_css, sizeof console_css},
    {"icon.svg", icon_svg, sizeof icon_svg},
    {"main.js", main_js, sizeof main_js},
    {"api.js", api_js, sizeof api_js},
    {"dom.js", dom_js, sizeof dom_js},
    {"cluster.js", cluster_js, sizeof cluster_js},
    {"objects.js", objects_js, sizeof objects_js},
    {"events.js", events_js, sizeof events_js},
    {"moves.js", moves_js, sizeof moves_js},
    {"work.js", work_js, sizeof work_js},
    {"plot.js", plot_js, sizeof plot_js},
    {"sessions.js", sessions_js, sizeof sessions_js},
    {"backups.js", backups_js, sizeof backups_js},
    {"proof.js", proof_js, sizeof proof_js},
};

const kunlog_console_page *kunlog_console_page_named(const char *name) {
  for (size_t place = 0; place < sizeof pages / sizeof *pages; place++) {
    if (strcmp(pages[place].name, name) == 0) return &pages[place];
  }
  return NULL;
}
