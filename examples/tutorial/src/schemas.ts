// Written by `ottla schema types` from the schemas: change those, and not this file.

export interface Order {
  id: bigint
  country: string
  total: string
  coupon: null | string
  placedAt: Date
}
