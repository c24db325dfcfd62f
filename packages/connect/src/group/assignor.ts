import { isTask, type Job } from '../storage/job.ts'

export interface Member {
  readonly memberId: string
  /** The worker's URL. Unlike the member ID, it stays the same across restarts. */
  readonly url: string
  /** The connectors and tasks that the member reports as running. */
  readonly jobs: readonly Job[]
}

export interface Share {
  readonly member: Member
  readonly added: Job[]
  readonly revoked: Job[]
}

export interface Plan {
  readonly shares: readonly Share[]
  /**
   * The remaining time for which the connectors and tasks of lost workers stay unassigned, in case those workers
   * return.
   */
  readonly delayMs: number
}

/**
 * Assigns all connectors and tasks round-robin. Under the eager protocol, members stop everything that they run before
 * they join.
 */
export function assignEagerly(members: readonly Member[], jobs: readonly Job[]): Plan {
  const shares = emptyShares(members)
  for (const [index, job] of byKind(jobs).flat().entries()) shares[index % shares.length]!.added.push(job)
  return { shares, delayMs: 0 }
}

/**
 * Incremental cooperative assignment (KIP-415).
 *
 * A job is assigned only in a round in which no member runs it. To move a job, one round revokes it and the next
 * assigns it. The set of running jobs always comes from the members' own reports, so a member that missed a round is
 * corrected in the next one.
 */
export class CooperativeAssignor {
  readonly #delayMaxMs: number
  /** The URL of the worker that owned each job after the last round. */
  #owners = new Map<Job, string>()
  #waitUntilMs: number | undefined

  constructor(delayMaxMs: number) {
    this.#delayMaxMs = delayMaxMs
  }

  /** Clears the remembered assignment. It is stale once another worker has been the leader. */
  forget(): void {
    this.#owners.clear()
    this.#waitUntilMs = undefined
  }

  assign(members: readonly Member[], jobs: readonly Job[], nowMs: number): Plan {
    const shares = emptyShares(members)
    const runCounts = countRuns(members)
    const configured = new Set(jobs)
    for (const { member, revoked } of shares) {
      for (const job of member.jobs) if (!configured.has(job) || runCounts.get(job) !== 1) revoked.push(job)
    }
    const urls = new Set(members.map(({ url }) => url))
    const lost = [...this.#owners].filter(([job, url]) => configured.has(job) && !runCounts.has(job) && !urls.has(url))
    const delayMs = this.#delay(lost.length > 0, nowMs)
    const waiting = new Map(delayMs > 0 ? lost : [])
    for (const ofKind of byKind(jobs)) {
      const running = new Set(ofKind.filter((job) => runCounts.get(job) === 1))
      const free = ofKind.filter((job) => !runCounts.has(job) && !waiting.has(job))
      const loads = shares.map((share) => loadOf(share, running))
      this.#place(free, loads)
      // Do not even out the load while waiting for a lost worker. If that worker returned, connectors and tasks would
      // have to move twice.
      if (delayMs === 0) revokeExcess(loads)
    }
    this.#owners = new Map([...waiting, ...shares.flatMap(ownedAfter)])
    return { shares, delayMs }
  }

  #delay(hasLostJobs: boolean, nowMs: number): number {
    const untilMs = this.#waitUntilMs ?? nowMs + this.#delayMaxMs
    const delayMs = hasLostJobs ? Math.max(0, Math.round(untilMs - nowMs)) : 0
    this.#waitUntilMs = delayMs > 0 ? untilMs : undefined
    return delayMs
  }

  /**
   * Assigns the connectors and tasks that no worker runs. A worker that has rejoined gets back the ones that it ran
   * before, up to an even share. The rest go to the least loaded workers.
   */
  #place(free: readonly Job[], loads: readonly Load[]): void {
    const evenCount = Math.floor((totalOf(loads) + free.length) / loads.length)
    const others: Job[] = []
    for (const job of free) {
      const former = loads.find(({ share }) => share.member.url === this.#owners.get(job))
      if (former !== undefined && former.count < evenCount) add(former, job)
      else others.push(job)
    }
    for (const job of others) {
      const lightest = loads.reduce((least, load) => (load.count < least.count ? load : least))
      add(lightest, job)
    }
  }
}

/**
 * The number of connectors, or the number of tasks, that one group member runs. Connectors and tasks are balanced
 * separately.
 */
interface Load {
  readonly share: Share
  readonly kept: readonly Job[]
  count: number
}

function loadOf(share: Share, running: ReadonlySet<Job>): Load {
  const kept = share.member.jobs.filter((job) => running.has(job))
  return { share, kept, count: kept.length }
}

function add(load: Load, job: Job): void {
  load.share.added.push(job)
  load.count += 1
}

function revokeExcess(loads: readonly Load[]): void {
  const total = totalOf(loads)
  const heaviestFirst = [...loads].sort((one, other) => other.count - one.count)
  for (const [rank, { share, kept, count }] of heaviestFirst.entries()) {
    const allowed = Math.floor(total / loads.length) + (rank < total % loads.length ? 1 : 0)
    for (const job of kept.slice(0, Math.max(0, count - allowed))) share.revoked.push(job)
  }
}

function ownedAfter({ member, added, revoked }: Share): [Job, string][] {
  const gone = new Set(revoked)
  return [...member.jobs.filter((job) => !gone.has(job)), ...added].map((job) => [job, member.url])
}

function countRuns(members: readonly Member[]): Map<Job, number> {
  const counts = new Map<Job, number>()
  for (const job of members.flatMap(({ jobs }) => jobs)) counts.set(job, (counts.get(job) ?? 0) + 1)
  return counts
}

function totalOf(loads: readonly Load[]): number {
  return loads.reduce((sum, { count }) => sum + count, 0)
}

function byKind(jobs: readonly Job[]): [connectors: Job[], tasks: Job[]] {
  return [jobs.filter((job) => !isTask(job)), jobs.filter(isTask)]
}

function emptyShares(members: readonly Member[]): Share[] {
  const sorted = [...members].sort((one, other) => (one.memberId < other.memberId ? -1 : 1))
  return sorted.map((member) => ({ member, added: [], revoked: [] }))
}
