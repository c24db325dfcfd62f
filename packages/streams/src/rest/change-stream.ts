import { PassThrough } from 'node:stream'
import { HttpError } from '@ottla/http-server'
import { formatEvent } from '@ottla/http-server/api'
import type { Clock, Logger, Timer } from '@ottla/platform'
import type { StateStore, StoreWatcher, StoreWrite } from '../state/state-store.ts'
import { Windowed } from '../windowed.ts'
import { entryToJson } from './entry-json.ts'
import { LOCAL, PEER_TIMEOUT_MS, type Router } from './router.ts'
import { keyBytesOf, type StoreRequest } from './store-request.ts'

/**
 * The most unsent data that is buffered for one HTTP client. It is larger than a record cache of the default size
 * formatted as JSON, because a commit flushes the whole cache at once.
 */
const UNSENT_BYTES_MAX = 32 * 1024 * 1024
/** The interval of heartbeats, which keep proxies from closing an idle stream. */
const HEARTBEAT_MS = 15_000
const RECONNECT_MS = 1000
const EVENT_END = '\n\n'

type WatchableStore = StateStore & { watch(watcher: StoreWatcher): () => void }

export interface ChangeStreamParts {
  readonly router: Router
  readonly clock: Clock
  readonly logger: Pick<Logger, 'error'>
}

/**
 * Streams the changes of a store on all instances as server-sent events. The stream ends whenever it could miss a
 * change.
 */
export class ChangeStream {
  readonly body: PassThrough = new PassThrough()
  readonly #parts: ChangeStreamParts
  readonly #request: StoreRequest
  readonly #ended = new AbortController()
  readonly #cleanups: (() => void)[] = []
  #heartbeat: Timer | undefined
  /** The events of the current event loop iteration, which are written together. */
  #pending = ''

  constructor(parts: ChangeStreamParts, request: StoreRequest) {
    this.#parts = parts
    this.#request = request
    this.body.on('close', () => this.#release())
  }

  /** Resolves when all partitions are watched. */
  async open(): Promise<void> {
    const { router, clock } = this.#parts
    const request = this.#request
    const deadline = clock.setTimer(PEER_TIMEOUT_MS, () => this.#release())
    try {
      const wanted = request.partitions ?? (await router.partitionsFor(request))
      if (this.#ended.signal.aborted) throw new HttpError(503, 'the change stream was cancelled while it opened')
      const plan = () =>
        request.partitions === undefined ? [...router.plan(request, wanted)] : [[LOCAL, wanted] as const]
      this.#endWhenChanged(() => plan().map(String))
      this.#send(`retry: ${RECONNECT_MS}${EVENT_END}`)
      this.#scheduleHeartbeat()
      await Promise.all(
        plan().map(async ([origin, partitions]) =>
          origin === LOCAL ? this.#watch(partitions) : this.#relay(origin, partitions),
        ),
      )
    } catch (error) {
      this.body.destroy()
      throw error
    } finally {
      deadline.cancel()
    }
  }

  end(reason: string): void {
    if (this.#ended.signal.aborted) return
    this.body.end(this.#pending + formatEvent({ name: 'end', data: JSON.stringify({ reason }) }))
    this.#release()
  }

  #watch(partitions: readonly number[]): void {
    const { store, key } = this.#request
    const wantedKey = key === undefined ? undefined : keyBytesOf(store, key)
    const isWanted = ({ key: place }: StoreWrite) =>
      wantedKey === undefined || keyBytesOf(store, place instanceof Windowed ? place.key : place) === wantedKey
    const watcher: StoreWatcher = (read) => {
      // The watcher runs inside the task, which must not fail because of an HTTP client.
      try {
        const write = read()
        if (isWanted(write)) this.#send(formatEvent({ data: entryToJson(store, write) }))
      } catch (error) {
        this.#parts.logger.error({ store: store.name, error }, 'a change could not be converted to JSON')
        this.end('a change could not be converted to JSON')
      }
    }
    for (const one of this.#activeStores(partitions)) this.#cleanups.push(one.watch(watcher))
    this.#endWhenChanged(() => this.#activeStores(partitions))
  }

  #activeStores(partitions: readonly number[]): WatchableStore[] {
    const { name } = this.#request.store
    const active = this.#parts.router.view
      .localStores(name)
      .filter(({ role }) => role === 'active' || role === 'global')
    return [...new Set(partitions)].map((partition) => {
      const local = active.find((one) => one.partition === partition)
      if (local === undefined)
        throw new HttpError(503, `partition ${partition} of the store ${name} is not active here`)
      return local.store as WatchableStore
    })
  }

  #endWhenChanged(sources: () => readonly unknown[]): void {
    const before = sources()
    const check = () => {
      try {
        if (sources().some((source, index) => source !== before[index])) this.end('partitions of the store have moved')
      } catch (error) {
        this.end((error as Error).message)
      }
    }
    this.#cleanups.push(this.#parts.router.view.onChange(check))
  }

  async #relay(origin: string, partitions: readonly number[]): Promise<void> {
    const response = await this.#parts.router.forward(
      this.#request,
      { origin, route: 'changes', partitions },
      this.#ended.signal,
    )
    const end = () => this.end(`the stream from ${origin} has ended`)
    void this.#copyEvents(response).then(end, end)
  }

  /**
   * Relays the server-sent events of another instance. Only whole events are written, so that events from several
   * instances do not interleave.
   */
  async #copyEvents(response: Response): Promise<void> {
    let rest = ''
    for await (const text of response.body!.pipeThrough(new TextDecoderStream())) {
      const events = (rest + text).split(EVENT_END)
      rest = events.pop()!
      if (rest.length > UNSENT_BYTES_MAX) return
      for (const event of events) if (event.startsWith('data:')) this.#send(event + EVENT_END)
    }
  }

  #send(event: string): void {
    if (this.#ended.signal.aborted) return
    if (this.#pending === '') this.#parts.clock.afterTurn(() => this.#writePending())
    this.#pending += event
    if (this.body.writableLength + this.#pending.length <= UNSENT_BYTES_MAX) return
    this.#release()
    this.body.destroy()
  }

  #writePending(): void {
    if (this.#pending !== '') this.body.write(this.#pending)
    this.#pending = ''
  }

  #scheduleHeartbeat(): void {
    this.#heartbeat = this.#parts.clock.setTimer(HEARTBEAT_MS, () => {
      this.#scheduleHeartbeat()
      this.#send(`:${EVENT_END}`)
    })
  }

  #release(): void {
    this.#ended.abort()
    this.#pending = ''
    this.#heartbeat?.cancel()
    for (const cleanup of this.#cleanups.splice(0)) cleanup()
  }
}
