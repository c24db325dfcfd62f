/** One side's own certificate, in PEM. */
export interface TlsIdentity {
  /** The leaf certificate, followed by any intermediate certificates. */
  readonly certificateChain: string
  readonly key: string
  readonly keyPassword?: string | undefined
  /** Reads the identity's files again. HTTP servers call it regularly, to serve a replaced certificate. */
  readonly reload?: () => Promise<Pick<TlsClientOptions, 'identity' | 'authorities'>>
}

/**
 * TLS options of a client. The parsed certificates are cached per options object, so reuse the object while it is
 * unchanged.
 */
export interface TlsClientOptions {
  /** The trusted CA certificates, in PEM. Defaults to Node's well-known CAs. */
  readonly authorities?: string | undefined
  /** The client certificate, for mutual TLS. */
  readonly identity?: TlsIdentity | undefined
  /** Whether to verify that the server's certificate matches the host name; true by default. */
  readonly isHostChecked?: boolean | undefined
  readonly versionMin?: TlsVersion | undefined
  readonly versionMax?: TlsVersion | undefined
  /** Colon-separated OpenSSL cipher suite names, in order of preference. */
  readonly ciphers?: string | undefined
}

/** TLS options of a server. Here `authorities` verifies client certificates. */
export interface TlsServerOptions extends Omit<TlsClientOptions, 'isHostChecked'> {
  readonly identity: TlsIdentity
  /** With `requested`, a client may omit its certificate, but an invalid one is rejected. */
  readonly clientAuth: 'none' | 'requested' | 'required'
  /** The 48 bytes that protect session tickets. By default, each thread draws its own. */
  readonly ticketKeys?: Uint8Array
}

export type TlsVersion = 'TLSv1.2' | 'TLSv1.3'
