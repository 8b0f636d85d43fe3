// What a site of an open pool tells a syncer that it has not admitted. That one recognises the words.

export const notAdmitted = 'it has not admitted this syncer';
