//! Shares the model between the runtime, which changes it, and the components, which read it.
//!
//! The model holds the history of a run, so it is changed in place instead of being copied for each
//! frame, as `use_reducer` would. Components subscribe with
//! [`use_selector`](crate::hooks::use_selector).

use std::{
    cell::RefCell,
    rc::{Rc, Weak},
};

use app_logic::Model;

type Subscriber = dyn Fn();

/// A handle to the model. Clones refer to the same model.
#[derive(Clone)]
pub struct SharedModel {
    model: Rc<RefCell<Model>>,
    subscribers: Rc<RefCell<Vec<Weak<Subscriber>>>>,
}

/// Keeps a subscriber registered until it is dropped.
pub struct Subscription {
    _subscriber: Rc<Subscriber>,
}

impl SharedModel {
    #[must_use]
    pub fn new(model: Model) -> Self {
        Self { model: Rc::new(RefCell::new(model)), subscribers: Rc::default() }
    }

    /// Reads the model, without subscribing to it.
    pub fn read<T>(&self, read: impl FnOnce(&Model) -> T) -> T {
        read(&self.model.borrow())
    }

    /// Changes the model. Components see the change after the next [`SharedModel::notify`].
    pub fn write<T>(&self, write: impl FnOnce(&mut Model) -> T) -> T {
        write(&mut self.model.borrow_mut())
    }

    /// Calls `subscriber` on every [`SharedModel::notify`].
    #[must_use]
    pub fn subscribe(&self, subscriber: impl Fn() + 'static) -> Subscription {
        let subscriber: Rc<Subscriber> = Rc::new(subscriber);
        self.subscribers.borrow_mut().push(Rc::downgrade(&subscriber));
        Subscription { _subscriber: subscriber }
    }

    /// Informs the subscribers that the model has changed.
    pub fn notify(&self) {
        self.subscribers.borrow_mut().retain(|subscriber| subscriber.strong_count() > 0);
        let subscribers = self.subscribers.borrow().clone();
        for subscriber in subscribers.iter().filter_map(Weak::upgrade) {
            subscriber();
        }
    }
}

impl PartialEq for SharedModel {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.model, &other.model)
    }
}
