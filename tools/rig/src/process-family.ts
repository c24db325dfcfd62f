import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'

/**
 * The processes that a step has started, directly or not. They inherit a variable, by which Linux finds even a server that has
 * detached itself and lost its parent. Elsewhere, only the step's process group is known.
 */
export class ProcessFamily {
  readonly #name = `TEST_FAMILY_${randomUUID().replaceAll('-', '')}`
  readonly env = { [this.#name]: '1' }

  /** `leaderId` is the process that leads the step's group, if the step has its own. */
  kill(signal: NodeJS.Signals, leaderId?: number): void {
    if (leaderId !== undefined) unlessGone(() => process.kill(-leaderId, signal))
    if (process.platform !== 'linux') return
    for (const id of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      unlessGone(
        () => readFileSync(`/proc/${id}/environ`).includes(`${this.#name}=`) && process.kill(Number(id), signal),
      )
    }
  }
}

/** Ignores a process that has ended, or that belongs to another user. */
function unlessGone(work: () => unknown): void {
  try {
    work()
  } catch (error) {
    if (!['ESRCH', 'ENOENT', 'EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}
