import { ConnectError } from '@ottla/connect-data'
import type { HttpForwarder } from '@ottla/platform/node'
import { type LeaderRequests, NotLeaderError } from '../worker/leader.ts'
import type { WorkerParts } from '../worker/worker-parts.ts'
import { ALGORITHM_HEADER, SIGNATURE_HEADER, sign } from './signature.ts'

/** The HTTP client for other workers' REST APIs. */
export type Peers = Pick<HttpForwarder, 'forward'>

export const PEER_HEADERS = {
  accept: 'application/json',
  'content-type': 'application/json',
  'user-agent': 'kafka-connect',
} as const

/** Removes the trailing slash with which workers advertise their URLs. */
export function originOf(url: string): string {
  return url.replace(/\/$/, '')
}

/** Sends a follower's requests to the leader. */
export function remoteLeader(parts: WorkerParts, peers: Peers): LeaderRequests {
  const { membership, configs } = parts
  const send = async (method: string, url: string, body: string) => {
    const { leaderUrl } = membership
    if (leaderUrl === undefined) throw new NotLeaderError(undefined)
    const headers = { ...PEER_HEADERS, ...signatureHeaders(parts, body) }
    const answer = await peers.forward(originOf(leaderUrl), { method, url, headers, body }).catch((cause: Error) => {
      throw new ConnectError(`the leader cannot be reached: ${cause.message}`, { cause })
    })
    if (answer.status < 300) return configs.refresh()
    throw new ConnectError(`the leader answered ${method} ${url} with ${answer.status}: ${answer.body}`)
  }
  return {
    putTasks: (name, tasks) => send('POST', `/connectors/${encodeURIComponent(name)}/tasks`, JSON.stringify(tasks)),
    fence: (name) => send('PUT', `/connectors/${encodeURIComponent(name)}/fence`, ''),
  }
}

function signatureHeaders({ configs, distributed }: WorkerParts, body: string): Readonly<Record<string, string>> {
  const key = configs.state.sessionKey?.key
  const algorithm = distributed?.['inter.worker.signature.algorithm']
  if (key === undefined || algorithm === undefined) return {}
  return { [SIGNATURE_HEADER]: sign(body, { key, algorithm }).toString('base64'), [ALGORITHM_HEADER]: algorithm }
}
