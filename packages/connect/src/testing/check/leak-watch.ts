import { AsyncLocalStorage, createHook } from 'node:async_hooks'

interface Handle {
  hasRef?(): boolean | undefined
  unref?(): void
}

const kinds: Readonly<Record<string, string>> = {
  Timeout: 'a timer',
  TCPWRAP: 'a connection',
  TCPSERVERWRAP: 'a server',
  FSEVENTWRAP: 'a file watcher',
  PROCESSWRAP: 'a child process',
}

/** Tracks the timers, sockets and other handles that a connector's code opens, ignoring the rest of the process. */
export class LeakWatch {
  readonly #inside = new AsyncLocalStorage<true>()
  readonly #open = new Map<number, { readonly kind: string; readonly handle: Handle }>()
  readonly #hook = createHook({
    init: (id, type, _trigger, handle) => {
      const kind = kinds[type]
      if (kind !== undefined && this.#inside.getStore()) this.#open.set(id, { kind, handle })
    },
    destroy: (id) => void this.#open.delete(id),
  }).enable()

  watch<T>(work: () => T): T {
    return this.#inside.run(true, work)
  }

  /** The kinds of open handles that would keep the process alive. Idle connections in a shared pool do not count. */
  get leaks(): string[] {
    return [...new Set([...this.#open.values()].filter(({ handle }) => handle.hasRef?.()).map(({ kind }) => kind))]
  }

  /** Stops tracking, and unrefs leaked handles so that they do not keep the test process alive. */
  close(): void {
    for (const { handle } of this.#open.values()) if (handle.hasRef?.()) handle.unref?.()
    this.#hook.disable()
    this.#inside.disable()
  }
}
