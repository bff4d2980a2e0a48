export { addOutcome, noteMayHaveRun } from './abort-outcome.ts'
export { exponentialBackoffMs } from './backoff.ts'
export type { Clock, Millis } from './clock.ts'
export { DATE_OR_INSTANT, type DateOrInstant, epochMsOf } from './date-or-instant.ts'
export {
  DURATION_FORMS,
  type Duration,
  isTemporalDuration,
  parseDuration,
  parseSignedDuration,
  type TemporalDuration,
  withPlainDurations,
} from './duration.ts'
export { type FileCall, type FileFault, type FileOperation, faultyFiles } from './faulty-files.ts'
export { type FileChanges, newFileChanges } from './file-changes.ts'
export type {
  BorrowedFile,
  DiskSpace,
  File,
  FileLoan,
  Files,
  FolderLock,
  Listing,
  OpenMode,
  SendPath,
} from './files.ts'
export { FileError } from './files.ts'
export { type FilesCase, filesSuite } from './files-suite.ts'
export { lendingFiles } from './lending-files.ts'
export { limitOpenFiles } from './limited-files.ts'
export { MemoryFiles, type MemoryFilesOptions } from './memory-files.ts'
export type { MemoryHandle } from './memory-handle.ts'
export { type Defer, MemorySockets } from './memory-sockets.ts'
export { type DiskModel, modelledFiles } from './modelled-files.ts'
export { isDeviceName, type NameRules, probeNameRules } from './name-rules.ts'
export { builtInClassOf } from './options-object.ts'
export { folderOf, nameOf, portablePath } from './paths.ts'
export type { Random } from './random.ts'
export { type DiskMemory, newDiskMemory } from './shared-disk.ts'
export type {
  Address,
  ConnectEvents,
  EarlierSubjects,
  FileRegion,
  ListenAddress,
  Listener,
  ListenerEvents,
  Peer,
  Receiver,
  Socket,
  SocketEvents,
  SocketPart,
  Sockets,
  TlsFiles,
  TlsServerOptions,
} from './sockets.ts'
export { type SocketsCase, socketsSuite } from './sockets-suite.ts'
export { Due, TimerHeap } from './timer-heap.ts'
export type { JwtOptions, JwtVerdict, Tokens } from './tokens.ts'
export {
  makeDurableFolder,
  readWhole,
  removeFoldersNow,
  replaceInBackground,
  replaceWhole,
  syncNow,
  syncPath,
  tryFiles,
  writeDraft,
} from './whole-file.ts'
export { writeCopies, writeParts } from './write-parts.ts'
