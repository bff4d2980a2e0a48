// An enum, which type stripping refuses.
export enum Light {
  Off,
  On,
}
