// Why a site is paused until a person has reviewed it.

/** An upgrade may change what the rules select: rules of 0.1.0, `dubboDefaults: false`, or a rule on `version` at a Nacos. */
export type ReviewReason = 'rules' | 'dubbo' | 'version';

/** Pauses, quarantines and the keys that rules mean may be missing: after a restore, or because their files are damaged. */
export type UnconfirmedCause = 'restored' | 'damaged';
