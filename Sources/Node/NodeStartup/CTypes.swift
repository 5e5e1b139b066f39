// Glibc and this module both define `stat` and `timespec`. The compiler assigns their members to one of the two, depending on
// which files it compiles together. So every file needs both.
@_exported import SwiftOverlayShims
