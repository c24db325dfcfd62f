/** The brokers that a workload runs on. */
export interface LoadedNodes {
  readonly ids: readonly number[]
  readonly bootstrap: string
  /** Each broker's log directory is `data` in its folder. */
  readonly all: readonly { readonly folder: string }[]
  node(id: number): { readonly host: string; readonly port: number }
}
