import { UNSUPPORTED_SYNC_CODES } from './pool-sync.ts'

/** A group of fewer jobs than this is not worth a sync of the whole file system. */
export const GROUP_JOBS_MIN = 64

/** The types that `statfs` reports for ext4 and XFS. On FUSE, for example, `syncfs` can return before data is durable. */
export const SYNCFS_TYPES: readonly number[] = [0xef53, 0x58465342]
const TMPFS_TYPE = 0x01021994

/**
 * The program of a sync thread. It is plain JavaScript in a string, so that an app bundled into one file needs no
 * second file for it. The thread receives `{ targets, syncfs }`, and responds with one result for each target. The
 * result `undefined` means that a job of a group was not done, and must be sent again by itself.
 *
 * The jobs of a group share one `syncfs` for each file system:
 * 1. The thread opens a directory of the file system. `syncfs` reports the write errors that occur from then on.
 * 2. It writes the content of the jobs that have any, and calls `syncfs`. An error may belong to any file of any
 *    process, so the jobs are then repeated separately, and each reports its own outcome.
 * 3. It runs one job with an ordinary sync, because `syncfs` does not always end by flushing the device's cache.
 * 4. It asks each open file for its write errors, which may be older than step 1, and renames the temporary files.
 */
export const syncThreadSource = `
const { parentPort } = require('node:worker_threads')
const fs = require('node:fs')
const { dirname } = require('node:path')
const { O_CREAT, O_WRONLY } = fs.constants
const refused = new Set(${JSON.stringify(UNSUPPORTED_SYNC_CODES)})
const SYNC_FILE_RANGE_WAIT_BEFORE = 1
let operation
let libc

function syncDirectory(path) {
  let fd
  try {
    fd = fs.openSync(path, 'r')
    fs.fsyncSync(fd)
  } catch (error) {
    if (!refused.has(error.code)) throw error
  } finally {
    if (fd !== undefined) fs.closeSync(fd)
  }
}

function write({ kind, path, bytes }, isSynced) {
  operation = 'open'
  const fd = kind === 'overwrite' ? fs.openSync(path, O_WRONLY | O_CREAT, 0o600) : fs.openSync(path + '.tmp', 'w', 0o600)
  try {
    operation = 'write'
    for (let written = 0; written < bytes.length; ) written += fs.writeSync(fd, bytes, written)
    if (kind === 'overwrite') fs.ftruncateSync(fd, bytes.length)
    operation = 'sync'
    if (isSynced) fs.fdatasyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
}

function renameTemporary({ path }) {
  operation = 'rename'
  fs.renameSync(path + '.tmp', path)
}

function attempt(work) {
  operation = undefined
  try {
    work()
    return {}
  } catch (error) {
    return { error: { code: error.code, message: error.message, operation } }
  }
}

function runAlone(target) {
  return attempt(() => {
    if (target.kind === 'file') fs.fdatasyncSync(target.fd)
    else if (target.kind === 'directory') syncDirectory(target.path)
    else {
      write(target, true)
      if (target.kind === 'replacement') renameTemporary(target)
    }
  })
}

function bindLibc(koffiPath) {
  const koffi = require(koffiPath)
  const library = koffi.load(null)
  const syncfs = library.func('int syncfs(int fd)')
  const syncRange = library.func('int sync_file_range(int fd, int64_t offset, int64_t count, unsigned int flags)')
  const failureOf = (fd) =>
    syncRange(fd, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE) === 0
      ? undefined
      : require('node:util').getSystemErrorName(-koffi.errno())
  // A sandbox may forbid the call, and its error must not be taken for a failed write.
  return failureOf(-1) === 'EBADF' ? { syncfs, failureOf } : undefined
}

function dirtyBytes() {
  const text = fs.readFileSync('/proc/meminfo', 'latin1')
  return 1024 * (Number(/^Dirty: +(\\d+)/m.exec(text)[1]) + Number(/^Writeback: +(\\d+)/m.exec(text)[1]))
}

function directoryOf({ kind, path }) {
  return kind === 'directory' ? path : dirname(path)
}

function runOnDevice(device, targets, syncfs, results) {
  const directory = directoryOf(targets[0])
  const { type } = fs.statfsSync(directory)
  if (type === ${TMPFS_TYPE}) {
    for (const target of targets) results.set(target, runAlone(target))
    return
  }
  if (syncfs === undefined || !${JSON.stringify(SYNCFS_TYPES)}.includes(type)) return
  if (targets.length < ${GROUP_JOBS_MIN / 2} || dirtyBytes() > targets.length * syncfs.dirtyBytesPerJobMax) return
  libc ??= bindLibc(syncfs.koffiPath)
  if (libc === undefined) return
  const last = targets.find(({ kind }) => kind !== 'directory') ?? targets[0]
  const others = targets.filter((target) => target !== last)
  const fd = fs.openSync(directory, 'r')
  try {
    if (fs.fstatSync(fd).dev !== device) return
    for (const target of others) if (target.bytes !== undefined) write(target, false)
    if (libc.syncfs(fd) !== 0) return
  } finally {
    fs.closeSync(fd)
  }
  results.set(last, runAlone(last))
  if (results.get(last).error !== undefined) return
  for (const target of others) {
    const code = target.kind === 'file' ? libc.failureOf(target.fd) : undefined
    if (code !== undefined) results.set(target, { error: { code, message: code + ': a write to the disk failed' } })
    else results.set(target, target.kind === 'replacement' ? attempt(() => renameTemporary(target)) : {})
  }
}

// The errors of attempt() are not reported here. The jobs without a result are repeated, and then report their own.
function runGroup(targets, syncfs) {
  const byDevice = new Map()
  for (const target of targets) {
    attempt(() => {
      const { dev } = target.kind === 'file' ? fs.fstatSync(target.fd) : fs.statSync(directoryOf(target))
      if (!byDevice.has(dev)) byDevice.set(dev, [])
      byDevice.get(dev).push(target)
    })
  }
  const results = new Map()
  for (const [device, members] of byDevice) attempt(() => runOnDevice(device, members, syncfs, results))
  return targets.map((target) => results.get(target))
}

parentPort.on('message', ({ targets, syncfs }) => {
  parentPort.postMessage(targets.length === 1 ? [runAlone(targets[0])] : runGroup(targets, syncfs))
})
`
