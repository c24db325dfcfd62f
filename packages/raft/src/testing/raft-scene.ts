import type { Election } from '../core/election.ts'
import type { Request, Response } from '../core/messages.ts'
import type { QuorumChange } from '../core/records.ts'
import { formatReplicaKey, NO_DIRECTORY } from '../core/replica-key.ts'
import { BEFORE_LOG } from '../core/voter-history.ts'
import type { Voter } from '../core/voters.ts'
import { endpointOf, type SceneAround, SceneNode } from './scene-node.ts'

interface Message {
  readonly from: number
  readonly to: number
  deliver(): void
  /** Called instead of `deliver` if a network partition drops the message. */
  lose(): void
}

/** A test cluster with a manual clock and a network that delivers messages instantly and in order. */
export class RaftScene implements SceneAround {
  nowMs = 0
  staticVoters: readonly Voter[] = []
  readonly snapshots = new Map<number, readonly QuorumChange[]>()
  readonly nodes = new Map<number, SceneNode>()
  lines: string[] = []
  /** The bootstrap records with which the initial voters were formatted. */
  #firstChanges: readonly QuorumChange[] = []
  #messages: Message[] = []
  readonly #cut = new Set<string>()
  readonly #replies = new Map<number, (response: Response) => void>()
  #requestCount = 0

  /** Starts a cluster with static voters and observers. */
  begin(voterIds: readonly number[], observerIds: readonly number[], election?: Election): void {
    this.staticVoters = voterIds.map((id) => voterOf(id, NO_DIRECTORY))
    this.#start([...voterIds, ...observerIds], election)
  }

  /** Starts a cluster whose voter set is stored in the log. */
  beginDynamic(voterIds: readonly number[], observerIds: readonly number[]): void {
    this.#firstChanges = [
      { offset: BEFORE_LOG, kraftVersion: 1 },
      { offset: BEFORE_LOG, voters: voterIds.map((id) => voterOf(id, 'disk1')) },
    ]
    this.#start([...voterIds, ...observerIds])
  }

  formattedWith(id: number): readonly QuorumChange[] {
    const isVoter = this.#firstChanges.some(({ voters }) => voters?.some((voter) => voter.id === id))
    return isVoter && this.node(id).directoryId === 'disk1' ? this.#firstChanges : []
  }

  /** Sends an admin request to a node and prints the response. */
  ask(id: number, text: string, request: Request): void {
    this.#requestCount += 1
    this.#replies.set(this.#requestCount, (response) => {
      const detail = 'detail' in response && response.detail !== undefined ? `, ${response.detail}` : ''
      this.print(`${text}: ${response.error}${detail}`)
    })
    this.node(id).take({ kind: 'request', id: this.#requestCount, request })
  }

  #start(ids: readonly number[], election?: Election): void {
    for (const id of ids) this.nodes.set(id, new SceneNode(this, id))
    for (const node of this.nodes.values()) {
      node.election = election
      node.start()
    }
    this.settle()
  }

  node(id: number): SceneNode {
    const node = this.nodes.get(id)
    if (node === undefined) throw new Error(`there is no node ${id}`)
    return node
  }

  /** Partitions the network between the nodes in `group` and all other nodes. */
  cut(group: readonly number[]): void {
    for (const inside of group) {
      for (const outside of this.nodes.keys()) {
        if (!group.includes(outside)) this.#cut.add(`${inside} ${outside}`).add(`${outside} ${inside}`)
      }
    }
  }

  heal(): void {
    this.#cut.clear()
  }

  /** Delivers messages until none is left. */
  settle(): void {
    for (let count = 0; count < 10_000; count += 1) {
      const message = this.#messages.shift()
      if (message === undefined) return
      if (this.#cut.has(`${message.from} ${message.to}`)) message.lose()
      else message.deliver()
    }
    throw new Error('the nodes did not settle after 10,000 messages')
  }

  wait(durationMs: number): void {
    const endMs = this.nowMs + durationMs
    for (;;) {
      this.settle()
      const nodes = [...this.nodes.values()].sort((left, right) => left.wakeMs - right.wakeMs)
      const next = nodes[0]!
      if (next.wakeMs > endMs) break
      this.nowMs = Math.max(this.nowMs, next.wakeMs)
      next.take({ kind: 'tick' })
    }
    this.nowMs = endMs
  }

  print(line: string): void {
    this.lines.push(line)
  }

  send(from: number, to: number, number: number, request: Request): void {
    const sender = this.node(from)
    const lose = () => this.#printExchange(from, to, request, 'lost')
    const deliver = () => {
      if (this.nodes.get(to)?.isRunning !== true) {
        this.#printExchange(from, to, request, 'not there')
        sender.take({ kind: 'failure', number, reason: 'failed' })
        return
      }
      this.#requestCount += 1
      this.#replies.set(this.#requestCount, (response) => {
        const arrive = () => {
          this.#printExchange(from, to, request, outcomeOf(response))
          sender.take({ kind: 'response', number, response })
        }
        this.#messages.push({ from: to, to: from, deliver: arrive, lose })
      })
      this.node(to).take({ kind: 'request', id: this.#requestCount, request })
    }
    this.#messages.push({ from, to, deliver, lose })
  }

  reply(id: number, response: Response): void {
    this.#replies.get(id)?.(response)
    this.#replies.delete(id)
  }

  #printExchange(from: number, to: number, request: Request, outcome: string): void {
    // Nodes fetch all the time, so print only the fetches with an unusual outcome.
    const isUsual = ['', 'lost', 'not there', 'NOT_LEADER_OR_FOLLOWER'].includes(outcome)
    if (request.kind === 'fetch' && isUsual) return
    const line = `${from} ${describeRequest(request)} ${to}: ${outcome}`
    // Print a repeatedly failing request only once.
    if (isUsual && this.lines.includes(line)) return
    this.print(line)
  }
}

function describeRequest(request: Request): string {
  switch (request.kind) {
    case 'vote':
      return `${request.isPreVote ? 'would like' : 'wants'} the vote in epoch ${request.epoch} of`
    case 'begin-quorum-epoch':
      return `begins epoch ${request.epoch} with`
    case 'end-quorum-epoch':
      return `ends epoch ${request.epoch} with`
    case 'fetch':
      return `fetches at ${request.end.offset} from`
    case 'fetch-snapshot':
      return `fetches its snapshot of ${request.snapshot.offset} at ${request.position} from`
    case 'add-voter':
      return 'wants to be a voter of'
    case 'remove-voter':
      return `wants ${formatReplicaKey(request.voter)} removed by`
    case 'update-voter':
      return 'tells where it lives to'
    case 'api-versions':
      return 'asks for the versions of'
    case 'upgrade':
    case 'describe-quorum':
      return request.kind
  }
}

function outcomeOf(response: Response): string {
  if (response.error !== 'NONE') return response.error
  switch (response.kind) {
    case 'vote':
      return response.isGranted ? 'granted' : 'refused'
    case 'begin-quorum-epoch':
    case 'end-quorum-epoch':
      return 'done'
    case 'fetch': {
      const { diverging, snapshot, records } = response
      if (snapshot !== undefined) return `a snapshot of ${snapshot.offset} is there`
      if (diverging !== undefined) return `epoch ${diverging.epoch} ends at ${diverging.offset}`
      return records === undefined ? '' : `records up to ${records.endOffset}`
    }
    case 'fetch-snapshot':
      return `${response.bytes.length} of ${response.sizeBytes} bytes`
    case 'add-voter':
    case 'remove-voter':
    case 'update-voter':
    case 'upgrade':
    case 'api-versions':
    case 'describe-quorum':
      return 'done'
  }
}

function voterOf(id: number, directoryId: string): Voter {
  return { id, directoryId, endpoints: [endpointOf(id)], kraftVersions: { min: 0, max: 1 } }
}
