/** A client of a schema registry's REST API. A request that fails rejects with an error that has the HTTP `status`. */
export interface RegistryApi {
  request<T>(method: string, path: string, body?: unknown): Promise<T>
  close(): void
}

/** Opens the registries between which a cluster link copies schemas. The application that runs the broker provides it. */
export interface LinkRegistries {
  /** `settings` has `schema.registry.url` and the other settings of a registry client. */
  openSource(settings: ReadonlyMap<string, string>): Promise<RegistryApi>
  openTarget(): Promise<RegistryApi>
}
