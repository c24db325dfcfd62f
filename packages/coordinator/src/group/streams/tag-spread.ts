import type { Seat } from './seats.ts'
import type { TaskId } from './tasks.ts'

type Tagged = Seat<{ readonly tags?: readonly (string | undefined)[] }>

/** Tracks the tag values, such as zones, in which each task has a copy. */
export class TagSpread {
  readonly #tags: { readonly valueCount: number; readonly used: Map<TaskId, Set<string>> }[]

  constructor(seats: readonly Tagged[]) {
    this.#tags = (seats[0]?.member.tags ?? []).map((_, at) => ({
      valueCount: new Set(seats.flatMap(({ member }) => member.tags?.[at] ?? [])).size,
      used: new Map(),
    }))
    if (this.tagCount === 0) return
    for (const seat of seats) for (const [task, role] of seat.tasks) if (role === 'active') this.add(task, seat)
  }

  get tagCount(): number {
    return this.#tags.length
  }

  add(task: TaskId, { member }: Tagged): void {
    for (const [at, { used }] of this.#tags.entries()) {
      const value = member.tags?.[at]
      if (value !== undefined) used.set(task, (used.get(task) ?? new Set()).add(value))
    }
  }

  /** Whether the member has a new value for the task in each of the first `count` tags that still has unused values. */
  isApart(task: TaskId, { member }: Tagged, count = this.tagCount): boolean {
    return this.#tags.every(({ valueCount, used }, at) => {
      const [value, taken] = [member.tags?.[at], used.get(task)]
      return at >= count || (taken?.size ?? 0) === valueCount || (value !== undefined && !taken?.has(value))
    })
  }
}
