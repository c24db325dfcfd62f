import type { MessageCodec } from './message.ts'

export type Listener = 'broker' | 'controller' | 'zkBroker'

/** The metadata of an API, without its codec. `apis` lists all APIs. */
export interface ApiInfo {
  readonly key: number
  /** Kafka's name, such as `Produce`. */
  readonly name: string
  /** The oldest advertised version. The codec may also decode older versions. */
  readonly oldest: number
  /** The newest version of the API that is advertised. */
  readonly latestStable: number
  /** The newest version of the API that can be decoded, even if it is not advertised. */
  readonly latest: number
  readonly requestHeaderVersion: (version: number) => number
  readonly responseHeaderVersion: (version: number) => number
  /** Whether a broker forwards the request to the controller. */
  readonly forwardable: boolean
  /** Whether the request needs the CLUSTER_ACTION permission, because only brokers and controllers send it. */
  readonly clusterAction: boolean
  readonly listeners: readonly Listener[]
}

/** An API with its codec. */
export interface ApiSpec<Request, Response> extends ApiInfo {
  readonly request: MessageCodec<Request>
  readonly response: MessageCodec<Response>
}

/** Returns the newest version that both sides support, or `undefined` if their ranges do not overlap. */
export function negotiateVersion(
  api: ApiInfo,
  offered: { readonly min: number; readonly max: number },
): number | undefined {
  const version = Math.min(api.latestStable, offered.max)
  return version < api.oldest || version < offered.min ? undefined : version
}
