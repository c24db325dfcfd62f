import { randomUUID } from 'node:crypto'
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  linkSync,
  mkdirSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { findListedHolder, type KernelLocks, kernelLocks, UNKNOWN_HOLDER } from './kernel-lock.ts'
import {
  awaitOwner,
  findOwner,
  formatOwner,
  isLease,
  isSameLockFile,
  LEASE_MS,
  type LockFile,
  readLockFile,
} from './lock-owner.ts'

export interface FolderLockOptions {
  /** A lock of this process counts too. Otherwise the two callers share it until both have released it. */
  readonly excludesSelf?: boolean
  /** Without a kernel lock: the lock file was removed, or another process took the folder while this one was paused. */
  readonly onLost?: (error: Error) => void
  /** For tests: `null` does without kernel locks. */
  readonly kernel?: KernelLocks | null
  /** For tests: how long a lease lasts. */
  readonly leaseMs?: number
}

interface Held {
  readonly fallbackReason: string | undefined
  release(): void
}

interface SharedLock {
  readonly path: string
  readonly held: Held
  users: number
}

type Rules = Required<Pick<FolderLockOptions, 'excludesSelf' | 'leaseMs'>> & { readonly folder: string }

/** The locks of this thread, by real path. */
const heldLocks = new Map<string, SharedLock>()

/**
 * Keeps two processes out of one data folder, by a kernel lock on its file `.lock`, as Apache Kafka does. The lock holds across
 * containers and ends with its process.
 *
 * If kernel locks are not available, the file itself is the lock: it names its owner, who renews it as a lease (`lock-owner.ts`).
 * Kafka does not see that, so callers report `fallbackReason`.
 */
export class FolderLock {
  /** Why this is not a kernel lock; `undefined` if it is one. */
  readonly fallbackReason: string | undefined
  #shared: SharedLock | undefined

  /**
   * Creates the folder if there is none. Throws `FolderInUseError` while another process works in it, and `FolderUnusableError` if
   * nothing can be written. Blocks for up to ten seconds if it finds the lease of a process in another container.
   */
  static take(folder: string, options: FolderLockOptions = {}): FolderLock {
    const { excludesSelf = false, leaseMs = LEASE_MS } = options
    try {
      makeFolder(folder)
      const path = join(realpathSync(folder), LOCK_FILE)
      // A folder that was deleted has taken its lock along.
      const known = existsSync(path) ? heldLocks.get(path) : undefined
      if (known !== undefined && excludesSelf) throw new FolderInUseError(folder, process.pid)
      const entry = known ?? { path, held: acquire(path, { folder, excludesSelf, leaseMs }, options), users: 0 }
      entry.users += 1
      heldLocks.set(path, entry)
      return new FolderLock(entry)
    } catch (error) {
      throw error instanceof FolderInUseError ? error : new FolderUnusableError(folder, error as Error)
    }
  }

  /** The other process that works in a folder: 0 if it has no id here, as in another container; `undefined` if there is none. */
  static holder(folder: string): number | undefined {
    const path = join(folder, LOCK_FILE)
    const file = readLockFile(path)
    const holder = file && (findOwner(file, true) ?? findListedHolder(path))
    return holder === process.pid ? undefined : holder
  }

  private constructor(shared: SharedLock) {
    this.#shared = shared
    this.fallbackReason = shared.held.fallbackReason
  }

  /** Idempotent. */
  release(): void {
    const entry = this.#shared
    if (entry === undefined) return
    this.#shared = undefined
    entry.users -= 1
    if (entry.users > 0) return
    if (heldLocks.get(entry.path) === entry) heldLocks.delete(entry.path)
    entry.held.release()
  }
}

export class FolderInUseError extends Error {
  /** `holder` is a process id, or describes the process. */
  constructor(folder: string, holder: number | string) {
    const byId = holder === UNKNOWN_HOLDER ? 'a process of another container or machine' : `process ${holder}`
    super(`${folder} is in use by ${typeof holder === 'string' ? holder : byId}`)
    this.name = 'FolderInUseError'
  }
}

/** Not a folder, not ours to write, or on a volume that takes no files. */
export class FolderUnusableError extends Error {
  constructor(folder: string, cause: Error) {
    super(`${folder} cannot be used as a data folder: ${cause.message}`, { cause })
    this.name = 'FolderUnusableError'
  }
}

const LOCK_FILE = '.lock'
const RENEWALS_PER_LEASE = 10
const ATTEMPTS_MAX = 1_000

function acquire(path: string, rules: Rules, { kernel = kernelLocks(), onLost }: FolderLockOptions): Held {
  const missing =
    process.platform === 'linux' ? 'the package koffi is not available' : 'kernel locks are used on Linux only'
  const taken = kernel ? takeKernelLock(path, kernel, rules) : missing
  return typeof taken === 'string' ? takeLease(path, rules, taken, onLost) : taken
}

/** Returns the reason if the file system has no locks. */
function takeKernelLock(path: string, kernel: KernelLocks, rules: Rules): Held | string {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    // Reading /proc/locks can take milliseconds, and is needless for a new file.
    const isNew = !existsSync(path)
    const descriptor = openLockFile(path, rules)
    let isKept = false
    try {
      const outcome = kernel.tryLock(descriptor)
      if (typeof outcome === 'object') return `the file system rejects locks (${outcome.unsupported})`
      const file = readLockFile(path)
      // The last owner removed the file between the two calls.
      if (file?.inode !== fstatSync(descriptor, { bigint: true }).ino) continue
      // A worker thread that was terminated has lost its kernel lock, though its process lives.
      const ownerRules = { ...rules, excludesSelf: rules.excludesSelf && isLease(file) }
      // An earlier release and a process without kernel locks show in the content alone.
      const holder =
        outcome === 'busy'
          ? (findOwner(file, true) ?? findListedHolder(path) ?? UNKNOWN_HOLDER)
          : (awaitOwner(path, file, ownerRules) ??
            (isNew ? undefined : findListedHolder(path, { isOwnLockHeld: true })))
      if (holder !== undefined) throw new FolderInUseError(rules.folder, holder)
      if (readLockFile(path)?.inode !== file.inode) continue
      writeOwner(descriptor)
      const releaseDirectory = claimDirectory(dirname(path), kernel)
      isKept = true
      const release = () => {
        releaseDirectory?.()
        releaseKernelLock(path, descriptor, kernel)
      }
      if (releaseDirectory !== undefined) return { fallbackReason: undefined, release }
      release()
      throw new FolderInUseError(rules.folder, 'a running process whose lock file was removed')
    } finally {
      if (!isKept) closeSync(descriptor)
    }
  }
  return 'the file system has no stable inode numbers'
}

/**
 * People delete a lock file that they take for stale, and the lock on it then excludes no one. A lock on the directory itself still
 * does. Returns the function that releases it, or `undefined` if another process has one.
 */
function claimDirectory(directory: string, kernel: KernelLocks): (() => void) | undefined {
  const descriptor = openSync(directory, 'r')
  const release = () => {
    kernel.unlock(descriptor)
    closeSync(descriptor)
  }
  if (kernel.claimDirectory?.(descriptor) ?? true) return release
  release()
  return undefined
}

function releaseKernelLock(path: string, descriptor: number, kernel: KernelLocks): void {
  try {
    if (readLockFile(path)?.inode === fstatSync(descriptor, { bigint: true }).ino) rmSync(path, { force: true })
  } finally {
    kernel.unlock(descriptor)
    closeSync(descriptor)
  }
}

function openLockFile(path: string, rules: Rules): number {
  const flags = constants.O_RDWR | constants.O_CREAT
  try {
    return openSync(path, flags)
  } catch (error) {
    // A process of another user has left it.
    const file = (error as NodeJS.ErrnoException).code === 'EACCES' ? readLockFile(path) : undefined
    if (file === undefined) throw error
    removeUnlessHeld(path, file, rules)
    return openSync(path, flags)
  }
}

function writeOwner(descriptor: number): void {
  try {
    ftruncateSync(descriptor, writeSync(descriptor, formatOwner({ isLease: false }), 0))
  } catch (error) {
    // The lock holds without the name, and a full disk is no reason to work in the folder unlocked.
    if (!['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}

function takeLease(path: string, rules: Rules, fallbackReason: string, onLost: FolderLockOptions['onLost']): Held {
  const content = formatOwner({ isLease: true })
  const mine = `${path}.${randomUUID()}`
  try {
    writeFileSync(mine, content)
    // A link is made only if no file is there: of two that start at once, one finds the other's.
    while (!tryLink(mine, path)) takeOver(path, mine, rules)
  } finally {
    rmSync(mine, { force: true })
  }
  const isMine = () => readLockFile(path)?.content === content
  let hasWarned = false
  const timer = setInterval(() => {
    try {
      // First, because it needs no file descriptor, and a flood of connections may have used them all.
      if (existsSync(path)) utimesSync(path, new Date(), new Date())
      if (isMine()) return
    } catch (cause) {
      // The lease is not lost until another process takes it, which a later renewal detects.
      if (!hasWarned) process.emitWarning(`the lock of ${rules.folder} cannot be renewed: ${(cause as Error).message}`)
      hasWarned = true
      return
    }
    clearInterval(timer)
    const error = new Error(
      `the lock of ${rules.folder} is lost: another process has taken it, or its lock file was removed`,
    )
    if (onLost === undefined) process.emitWarning(error)
    else onLost(error)
  }, rules.leaseMs / RENEWALS_PER_LEASE).unref()
  const release = () => {
    clearInterval(timer)
    if (isMine()) rmSync(path, { force: true })
  }
  return { fallbackReason, release }
}

/** Without the guard, two processes could both find the lock stale, and the second would remove the new lock of the first. */
function takeOver(path: string, mine: string, rules: Rules): void {
  const stale = readLockFile(path)
  if (stale === undefined) return
  throwIfHeld(path, stale, rules)
  const guard = `${path}.takeover`
  if (!tryLink(mine, guard)) {
    const other = readLockFile(guard)
    if (other !== undefined) removeUnlessHeld(guard, other, rules)
    return
  }
  try {
    if (isSameLockFile(stale, readLockFile(path))) rmSync(path, { force: true })
  } finally {
    rmSync(guard, { force: true })
  }
}

function removeUnlessHeld(path: string, file: LockFile, rules: Rules): void {
  throwIfHeld(path, file, rules)
  if (isSameLockFile(file, readLockFile(path))) rmSync(path, { force: true })
}

/** Kafka leaves the content of an earlier Ottla in the file that it locks, so the kernel is asked whatever the content says. */
function throwIfHeld(path: string, file: LockFile, rules: Rules): void {
  const holder = awaitOwner(path, file, rules) ?? findListedHolder(path)
  if (holder !== undefined) throw new FolderInUseError(rules.folder, holder)
}

function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  }
}

/**
 * Makes a folder and those above it. Node's own way of doing so never ends where a folder is there in which
 * nothing can be made, and says that a file is there already where it is in the way.
 */
function makeFolder(path: string): void {
  const status = statSync(path, { throwIfNoEntry: false })
  if (status?.isDirectory()) return
  if (status !== undefined) throw new Error('it is not a folder')
  makeFolder(dirname(path))
  try {
    mkdirSync(path)
  } catch (error) {
    // Another process was faster.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
}
