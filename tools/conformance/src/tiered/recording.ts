/** Receives the result of one check. The check passed if there are no problems. */
export type OnStep = (group: string, step: string, problems: readonly string[]) => void
