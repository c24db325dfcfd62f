import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, succeeded } from '@ottla/client'
import { AppProcess, workspaceFolder } from '@ottla/rig'
import { PARTITIONS, until } from '../cluster/topic.ts'

const JOBS_PER_ROUND = 3
/** Long enough that a worker is usually in the middle of a job when it is stopped. */
const JOB_MS = 400

/** Two workers of a share group, and the jobs that they must finish. */
export class QueuedJobs {
  roundCount = 0
  readonly #client: Client
  readonly #bootstrap: string
  readonly #doneFile: string
  readonly #workers: AppProcess[] = []

  constructor(client: Client, place: { readonly bootstrap: string; readonly folder: string }) {
    this.#client = client
    this.#bootstrap = place.bootstrap
    this.#doneFile = join(place.folder, 'finished-jobs.txt')
  }

  async start(root: string): Promise<void> {
    const { admin } = this.#client
    succeeded(await admin.topics.create([{ name: 'mails', partitions: PARTITIONS.length, replicationFactor: 3 }]))
    const changes = [{ name: 'share.auto.offset.reset', value: 'earliest', operation: 'set' } as const]
    succeeded(await admin.configs.alter([{ resource: { type: 'group', name: 'senders' }, changes }]))
    writeFileSync(this.#doneFile, '')
    for (const index of [0, 1]) this.#launch(index, root)
  }

  /** Replaces a worker with one of another build, and waits until that has finished a job. */
  async upgrade(index: number, root: string): Promise<void> {
    await this.#workers[index]!.stop()
    const { pid } = this.#launch(index, root)
    await until(`worker ${index + 1} finishes a job`, async () => this.#readDone().some((job) => job.pid === pid))
  }

  async writeRound(): Promise<void> {
    const jobs = Array.from({ length: JOBS_PER_ROUND }, (_, index) => ({
      partition: PARTITIONS[index % PARTITIONS.length]!,
      value: JSON.stringify({ number: this.roundCount * JOBS_PER_ROUND + index, takesMs: JOB_MS }),
    }))
    await this.#client.produce('mails', jobs)
    this.roundCount++
  }

  /** Returns whether every job up to a round is finished. */
  async hasDelivered(round: number): Promise<boolean> {
    const count = round * JOBS_PER_ROUND
    return new Set(this.#readDone().flatMap(({ number }) => (number < count ? [number] : []))).size === count
  }

  /** Waits for all jobs, stops the workers, and returns the numbers of jobs and of repeated ones. */
  async finish(): Promise<{ jobCount: number; repeatCount: number }> {
    await until('all jobs are finished', () => this.hasDelivered(this.roundCount))
    await Promise.all(this.#workers.map((worker) => worker.stop()))
    const [jobCount, runCount] = [this.roundCount * JOBS_PER_ROUND, this.#readDone([]).length]
    // A moved leader repeats the jobs in flight. A lost position would repeat all earlier ones.
    assert(runCount - jobCount < jobCount / 4, `${jobCount} jobs ran ${runCount} times`)
    return { jobCount, repeatCount: runCount - jobCount }
  }

  async kill(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.kill()))
  }

  #launch(index: number, root: string): AppProcess {
    const script = join(workspaceFolder(), 'tools/end-to-end/drivers/queue-worker.mjs')
    const flags = ['--build', root, '--bootstrap-server', this.#bootstrap, '--done-file', this.#doneFile]
    this.#workers[index] = new AppProcess(`queue worker ${index + 1}`, process.execPath, [script, ...flags])
    return this.#workers[index]
  }

  #readDone(running = this.#workers): { number: number; pid: number }[] {
    for (const worker of running) worker.requireAlive()
    const lines = readFileSync(this.#doneFile, 'utf8').matchAll(/^(\d+) (\d+)\n/gm)
    return Array.from(lines, ([, number, pid]) => ({ number: Number(number), pid: Number(pid) }))
  }
}
