import type { IncomingHttpHeaders } from 'node:http'
import type { Endpoint, Logger, TlsIdentity } from '@ottla/platform'
import type { MaybePromise } from '../maybe-promise.ts'

/** How the query server parses and locates the keys of one store. */
export interface ServedStore {
  /** Converts the string in a URL to a key, for example `Number` or `JSON.parse`. By default, keys are strings. */
  readonly parseKey?: ((text: string) => unknown) | undefined
  /** The partitioner of the input topic. Required if it is not murmur2 over the key. */
  readonly partitioner?: ((key: never, partitionCount: number) => number) | undefined
}

/** Options of `QueryServer.start`. */
export interface QueryServerOptions {
  /** The stores to serve, by name. All others stay private. */
  readonly stores: readonly string[] | Readonly<Record<string, ServedStore>>
  /** Also serves `/report` for a console, `/metrics` for Prometheus, and the probes `/health`, `/live` and `/ready`. They describe this instance only. */
  readonly monitoring?: boolean | undefined
  /** The address to listen on. The default is the instance's `applicationServer`. */
  readonly listener?: Endpoint | undefined
  /** Serves HTTPS, and uses HTTPS to reach the other instances. */
  readonly tls?: TlsIdentity | undefined
  /**
   * Returns whether a request is allowed. Forwarded requests carry the client's `authorization` and `cookie` headers,
   * and are authorized again.
   */
  readonly authorize?:
    | ((request: {
        /** The name of the store. */
        readonly store: string | undefined
        /** The headers of the HTTP request. */
        readonly headers: IncomingHttpHeaders
      }) => MaybePromise<boolean>)
    | undefined
  /**
   * The origins of the web pages that may call the server, such as `https://app.example`, or `*` for all. If neither
   * this nor `allowedHosts` is set, the server checks origins and host names only on the loopback interface,
   * and only for requests that do not come through a reverse proxy.
   */
  readonly allowedOrigins?: readonly string[] | undefined
  /**
   * The server's host names, besides `localhost`, IP addresses and the name in `applicationServer`. The server rejects
   * other names, because a web page could point its own name at this machine. With only `allowedOrigins`, it does so if
   * it listens on the loopback interface.
   */
  readonly allowedHosts?: readonly string[] | undefined
  /** Receives unexpected errors. By default they are written to the console. */
  readonly logger?: Pick<Logger, 'error'> | undefined
}
