import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'

/**
 * The processes that a step has started, directly or not. They inherit a variable, by which Linux finds even a server that has
 * detached itself and lost its parent. One that was given another environment is found through its parent. Elsewhere, only the
 * step's process group is known.
 */
export class ProcessFamily {
  readonly #name = `TEST_FAMILY_${randomUUID().replaceAll('-', '')}`
  readonly env = { [this.#name]: '1' }

  /** `leaderId` is the process that leads the step's group, if the step has its own. */
  kill(signal: NodeJS.Signals, leaderId?: number): void {
    const ids = process.platform === 'linux' ? this.#listMembers() : []
    if (leaderId !== undefined) unlessGone(() => process.kill(-leaderId, signal))
    for (const id of ids) unlessGone(() => process.kill(Number(id), signal))
  }

  #listMembers(): Set<string> {
    const members = new Set<string>()
    const parents = new Map<string, string | undefined>()
    for (const id of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      unlessGone(() => {
        parents.set(id, /.*\) \S (\d+)/s.exec(readFileSync(`/proc/${id}/stat`, 'latin1'))?.[1])
        if (readFileSync(`/proc/${id}/environ`).includes(`${this.#name}=`)) members.add(id)
      })
    }
    for (const member of members) for (const [id, parent] of parents) if (parent === member) members.add(id)
    return members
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
