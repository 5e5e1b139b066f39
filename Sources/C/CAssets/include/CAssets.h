// Files that are compiled into the programs. The C compiler includes them at once, and rebuilds when one changes. SwiftPM's
// embedInCode would make Swift array literals of them, which take half a minute to compile.
#ifndef HEARSAY_CASSETS_H
#define HEARSAY_CASSETS_H

/// A text file. Both strings end with a zero byte.
struct hearsay_asset {
    const char *_Nullable name;
    const unsigned char *_Nullable text;
};

/// The files of the web console. The list ends with an entry without a name.
const struct hearsay_asset *_Nonnull hearsay_console_assets(void);

/// The style and the script of an experiment's report.
const unsigned char *_Nonnull hearsay_report_style(void);
const unsigned char *_Nonnull hearsay_report_script(void);

/// The source of the Java client of experiments on real RocketMQ.
const unsigned char *_Nonnull hearsay_lab_client(void);

#endif
