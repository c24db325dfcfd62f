import { spawnSync } from 'node:child_process'
import { closeSync, fstatSync, lstatSync, openSync, readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'
import { readIfThere, UNKNOWN_HOLDER, unlessAbsent } from './kernel-lock.ts'

/**
 * A lock file, whose content names its owner in one of two forms:
 *
 * - `PID STARTED` is used with a kernel lock. Older releases rely on this line alone.
 * - `PID STARTED SCOPE` is used without a kernel lock. The owner renews the file's modification time as a lease.
 *
 * STARTED is the process's start time, which distinguishes it from a later process with the same id, or 0 if unknown.
 * SCOPE identifies the machine and container in which PID is valid.
 */
export interface LockFile {
  readonly content: string
  readonly inode: bigint
  readonly modifiedMs: number
}

/** A lease expires if it is not renewed for this long. */
export const LEASE_MS = 10_000
const LEASE_POLL_MS = 50
const DEAD = -1

export function formatOwner(owner: { readonly isLease: boolean }): string {
  return `${process.pid} ${readStartTime(process.pid)}${owner.isLease ? ` ${readScope()}` : ''}\n`
}

/** Opens the file, because NFS may serve `stat` from its cache. */
export function readLockFile(path: string): LockFile | undefined {
  const descriptor = unlessAbsent(() => openSync(path, 'r'))
  if (descriptor === undefined) {
    // If this user may not read the lock file, its content counts as empty, so it has no known owner.
    const status = unlessAbsent(() => lstatSync(path, { bigint: true }))
    return status && { content: readIfThere(path) ?? '', inode: status.ino, modifiedMs: Number(status.mtimeMs) }
  }
  try {
    const { ino, mtimeMs } = fstatSync(descriptor, { bigint: true })
    return { content: readFileSync(descriptor, 'utf8'), inode: ino, modifiedMs: Number(mtimeMs) }
  } finally {
    closeSync(descriptor)
  }
}

export function isLease({ content }: LockFile): boolean {
  return content.trim().split(' ').length > 2
}

export function isSameLockFile(left: LockFile, right: LockFile | undefined): boolean {
  return left.inode === right?.inode && left.content === right.content && left.modifiedMs === right.modifiedMs
}

/**
 * Returns the lock owner's process id if it is alive, without blocking. A lease whose process cannot be checked is
 * considered held until it expires.
 */
export function findOwner(file: LockFile, excludesSelf: boolean): number | undefined {
  const { pid, needsLease } = checkOwner(file.content, excludesSelf)
  return needsLease && Date.now() - file.modifiedMs >= LEASE_MS ? undefined : pid
}

/**
 * Returns the lock owner's process id if it is alive. If the process cannot be checked, blocks until the lease is
 * renewed or `leaseMs` have passed, which avoids relying on another machine's clock.
 */
export function awaitOwner(
  path: string,
  file: LockFile,
  { excludesSelf, leaseMs }: { readonly excludesSelf: boolean; readonly leaseMs: number },
): number | undefined {
  const { pid, needsLease } = checkOwner(file.content, excludesSelf)
  if (!needsLease) return pid
  const cell = new Int32Array(new SharedArrayBuffer(4))
  for (const deadlineMs = performance.now() + leaseMs; performance.now() < deadlineMs;) {
    Atomics.wait(cell, 0, 0, LEASE_POLL_MS)
    const now = readLockFile(path)
    if (now === undefined) return undefined
    if (!isSameLockFile(file, now)) return pid
  }
  return undefined
}

function checkOwner(content: string, excludesSelf: boolean): { pid: number | undefined; needsLease: boolean } {
  const [pidField, startedField, scope] = content.trim().split(' ')
  const [pid, started] = [Number(pidField), Number(startedField)]
  const none = { pid: undefined, needsLease: false }
  if (!Number.isSafeInteger(pid) || pid <= 0) return none
  // A Mac changes its host name with the network. Its start times are dates, so they identify a process without it.
  const isOnThisMac = () => process.platform === 'darwin' && started > 0 && readStartTime(pid) === started
  if (scope !== undefined && scope !== readScope() && !isOnThisMac()) return { pid: UNKNOWN_HOLDER, needsLease: true }
  if ((pid === process.pid && !excludesSelf) || !isAlive(pid)) return none
  const startedNow = readStartTime(pid)
  if (startedNow === DEAD) return none
  // If either process start time is unknown, the pid may have been reused by a later process.
  if (started === 0 || startedNow === 0) return { pid, needsLease: scope !== undefined && pid !== process.pid }
  return startedNow === started ? { pid, needsLease: false } : none
}

function readScope(): string {
  const bootId = readIfThere('/proc/sys/kernel/random/boot_id')?.trim()
  const namespace = unlessAbsent(() => readlinkSync('/proc/self/ns/pid'))
  return bootId === undefined || namespace === undefined ? encodeURIComponent(hostname()) : `${bootId}/${namespace}`
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    // The process runs, but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/**
 * Returns a process's start time, 0 if it is unknown, or -1 if the process has exited. The time is in ticks since boot,
 * or on macOS in seconds since 1970.
 */
function readStartTime(pid: number): number {
  if (process.platform === 'darwin') return askForStartTime(pid)
  const status = readIfThere(`/proc/${pid}/stat`)
  if (status === undefined) return 0
  // In /proc/PID/stat, the second field is the process name in parentheses, which may contain any character. The start
  // time is the 22nd field.
  const fields = status.slice(status.lastIndexOf(')') + 2).split(' ')
  // A killed process keeps its id until its parent has waited for it, which in a container may be never.
  if (fields[0] === 'Z' || fields[0] === 'X') return DEAD
  return Number(fields[19] ?? 0)
}

function askForStartTime(pid: number): number {
  if (process.permission?.has('child') === false) return 0
  const options = { encoding: 'utf8', env: { LC_ALL: 'C', TZ: 'UTC' } } as const
  const { stdout } = spawnSync('/bin/ps', ['-o', 'state=', '-o', 'lstart=', '-p', String(pid)], options)
  const [, state = '', date] = /^\s*(\S+)\s+(.*\S)/.exec(stdout ?? '') ?? []
  return state.startsWith('Z') ? DEAD : Date.parse(`${date} UTC`) / 1000 || 0
}
