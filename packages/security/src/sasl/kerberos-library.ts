/** The subset of the `kerberos` package's API that is used here. Messages are in base64. */
export interface KerberosLibrary {
  initializeClient(service: string, options: { readonly principal?: string }): Promise<KerberosClient>
}

export interface KerberosClient {
  readonly contextComplete: boolean
  step(challenge: string): Promise<string>
  unwrap(challenge: string): Promise<string>
  wrap(message: string, options: { readonly user?: string }): Promise<string>
  close?(): void
}
