/** The union of the types of an object's values. */
export type ValueOf<Values> = Values[keyof Values]

/** Forbids the fields of `One` that `Other` lacks. */
export type Without<One, Other> = Partial<Record<Exclude<keyof One, keyof Other>, never>>

/** Exactly one of two types, without the fields of the other. */
export type XOR<One, Other> = One | Other extends object
  ? (One & Without<Other, One>) | (Other & Without<One, Other>)
  : One | Other
