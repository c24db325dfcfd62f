/** Returns the name of the registry error that `run` throws, or `none`. */
export function rejection(run: () => unknown): string {
  try {
    run()
  } catch (error) {
    return (error as { errorName?: string }).errorName ?? String(error)
  }
  return 'none'
}
