/** A problem that a check found, with its location and how to fix it. */
export interface Finding {
  file: string
  /** The 1-based line number, or absent if the finding concerns the whole file. */
  line?: number
  message: string
}

/** A check of the source tree. Findings of level `reports` do not fail the run. */
export interface Check {
  name: string
  level: 'fails' | 'reports'
  run(tree: import('./tree.ts').Tree): Finding[]
}
