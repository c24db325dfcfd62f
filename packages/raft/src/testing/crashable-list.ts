/** A model of a log on disk, in which a machine crash can lose unsynced changes. */
export class CrashableList<Item> {
  #items: readonly Item[] = []
  /** Every state of the list since the last sync, oldest first. A crash can restore any of them. */
  #states: (readonly Item[])[] = [[]]

  /** The current items, including unsynced ones. */
  get items(): readonly Item[] {
    return this.#items
  }

  /** Whether a matching item would survive every possible crash. Searches from the end. */
  hasSynced(isIt: (item: Item) => boolean): boolean {
    return this.#states.every((state) => state.findLast(isIt) !== undefined)
  }

  append(items: readonly Item[]): void {
    this.#change([...this.#items, ...items])
  }

  /** Truncates the list to its first `count` items. */
  cut(count: number): void {
    this.#change(this.#items.slice(0, count))
  }

  replace(items: readonly Item[]): void {
    this.#change(items)
  }

  /** Starts a sync and returns a function that completes it. The sync covers the changes made before this call. */
  beginSync(): () => void {
    const state = this.#items
    return () => {
      const index = this.#states.lastIndexOf(state)
      if (index > 0) this.#states.splice(0, index)
    }
  }

  /** Simulates a power loss. `choose` picks the surviving state by returning an integer below its argument. */
  crash(choose: (count: number) => number): void {
    this.#items = this.#states[choose(this.#states.length)]!
    this.#states = [this.#items]
  }

  #change(items: readonly Item[]): void {
    this.#items = items
    this.#states.push(items)
  }
}
